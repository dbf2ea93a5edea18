owner: second
topics:
  - name: owned
    config:
      retention.ms: 1800000
