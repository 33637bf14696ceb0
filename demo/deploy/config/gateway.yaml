# The gateway's routes, for Compose and Kubernetes alike. It reloads them when this file changes.
listen: 8080
status: 0.0.0.0:9090
shutdown: {delay: 5s, drain: 35s}
etcd: {members: [http://etcd:2379], directory: /tmp/registry}
request_id: x-request-id
services:
  - name: quorate.demo.Orders
    to: registry:///order
    timeout: 30s
    importance: critical
    rules:
      - {method: [Standing, Approve], hidden: true}
  - name: quorate.demo.Stock
    to: registry:///stock?version=1
    timeout: 30s
    canary:
      to: registry:///stock?version=2
      percent: 0
    rules:
      - {method: [Hold, Release, Pick], hidden: true}
