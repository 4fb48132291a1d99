metastore:
  tls:
    certificate: member.crt
    key: member.key
    authorities: authority/ca.crt
  embedded:
    directory: production/app${instance}
    archive.target: backups
    finalize-upgrades-after: 7d
