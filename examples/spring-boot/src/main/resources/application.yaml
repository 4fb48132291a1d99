spring:
  application.name: reports
  config.import: "metastore:"

metastore:
  embedded:
    directory: data/app${instance}
    client-address: 127.0.0.1:2379${instance}
    maintenance.history: 1h
  auto-cluster:
    token: reports
    addresses: 127.0.0.1:23801, 127.0.0.1:23802, 127.0.0.1:23803
  locks.ttl: 3s
