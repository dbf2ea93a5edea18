owner: first
topics:
  - name: owned
