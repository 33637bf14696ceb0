spring:
  application.name: orders
  datasource:
    url: jdbc:postgresql://localhost/orders
    username: postgres
  jpa.open-in-view: true # The default; Spring Boot warns unless it is stated.

quorate:
  receipts: required
  saga-namespace: orders
  log.initialize-schema: always
  registry.etcd: http://127.0.0.1:2379

management:
  endpoint.health.probes.enabled: true
  endpoints.web.exposure.include: health,prometheus,sagas,policies
