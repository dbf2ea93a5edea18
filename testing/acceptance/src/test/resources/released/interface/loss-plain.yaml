topics:
  - name: declared.plain
    config:
      retention.ms: 1800000
