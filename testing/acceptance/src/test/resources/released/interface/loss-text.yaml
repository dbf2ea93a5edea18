topics:
  - name: declared.text
    config:
      retention.ms: 1800000
