apiVersion: apps/v1
kind: Deployment
metadata: {name: gateway}
spec:
  replicas: 2
  selector: {matchLabels: {app: gateway}}
  template:
    metadata: {labels: {app: gateway}}
    spec:
      # The shutdown delay takes 5 s, the drain at most 35 s, and closing and the last spans 20 s.
      terminationGracePeriodSeconds: 75
      securityContext: {runAsUser: 65534, runAsGroup: 65534}
      containers:
        - name: main
          image: quorate
          imagePullPolicy: IfNotPresent
          args: [gateway, --config, /etc/quorate/gateway.yaml]
          envFrom: [{configMapRef: {name: shop}}]
          ports:
            - {name: http, containerPort: 8080}
            - {name: status, containerPort: 9090}
          resources:
            requests: {cpu: 250m, memory: 512Mi}
            limits: {memory: 512Mi}
          startupProbe:
            httpGet: {path: /health, port: status}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health, port: status}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /ready, port: status}
            periodSeconds: 5
            timeoutSeconds: 5
          # Without subPath, which would keep updates of the ConfigMap from the pod.
          volumeMounts: [{name: config, mountPath: /etc/quorate, readOnly: true}]
      volumes: [{name: config, configMap: {name: gateway}}]
---
apiVersion: v1
kind: Service
metadata: {name: gateway}
spec:
  selector: {app: gateway}
  ports: [{name: http, port: 8080, targetPort: http}]
---
# Resolves to every replica, for scraping their metrics.
apiVersion: v1
kind: Service
metadata: {name: gateway-status}
spec:
  clusterIP: None
  selector: {app: gateway}
  ports: [{name: status, port: 9090, targetPort: status}]
