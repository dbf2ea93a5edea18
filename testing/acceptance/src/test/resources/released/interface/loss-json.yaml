topics:
  - name: declared.json
    config:
      retention.ms: 1800000
