"""What all tables share: starting a target, generating load, reading a process's CPU time, printing figures.

Read `table` first, then `cluster` and `load`.
"""
