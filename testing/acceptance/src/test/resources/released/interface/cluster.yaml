topics:
  - name: applied
    partitions: 1
