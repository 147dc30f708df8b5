apiVersion: 1
providers:
  - {name: CyxCloud, type: file, options: {path: /dashboards}}
