spring:
  application.name: payments
  datasource:
    url: jdbc:postgresql://localhost/payments
    username: postgres
  jpa.open-in-view: true # The default; Spring Boot warns unless it is stated.

quorate:
  barrier.initialize-schema: always
  registry.etcd: http://127.0.0.1:2379

management:
  endpoint.health.probes.enabled: true
  endpoints.web.exposure.include: health,prometheus
