# Short definitions of the custom resources of cert-manager and the Prometheus operator, with the fields that the chart uses.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: certificates.cert-manager.io}
spec:
  group: cert-manager.io
  scope: Namespaced
  names: {kind: Certificate, plural: certificates}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [issuerRef, secretName]
              properties:
                secretName: &text {type: string}
                commonName: *text
                duration: *text
                uris: &texts {type: array, items: *text}
                dnsNames: *texts
                usages: {type: array, items: {type: string, enum: [digital signature, server auth, client auth]}}
                issuerRef: {type: object, required: [name], properties: {name: *text, kind: *text, group: *text}}
                privateKey:
                  type: object
                  properties:
                    algorithm: {type: string, enum: [RSA, ECDSA, Ed25519]}
                    encoding: {type: string, enum: [PKCS1, PKCS8]}
                    rotationPolicy: {type: string, enum: [Never, Always]}
                    size: {type: integer}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: podmonitors.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {kind: PodMonitor, plural: podmonitors}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [selector]
              properties:
                selector:
                  type: object
                  properties:
                    matchLabels: {type: object, additionalProperties: &text {type: string}}
                podMetricsEndpoints:
                  type: array
                  items:
                    type: object
                    properties:
                      port: *text
                      scheme: {type: string, enum: [http, https]}
                      interval: *text
                      tlsConfig:
                        type: object
                        properties:
                          serverName: *text
                          keySecret: &key {type: object, required: [key], properties: {name: *text, key: *text}}
                          ca: {type: object, properties: {secret: *key}}
                          cert: {type: object, properties: {secret: *key}}
                      relabelings:
                        type: array
                        items:
                          type: object
                          properties: {action: *text, targetLabel: *text, sourceLabels: {type: array, items: *text}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: prometheusrules.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {kind: PrometheusRule, plural: prometheusrules}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                groups:
                  type: array
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: &text {type: string}
                      interval: *text
                      rules:
                        type: array
                        items:
                          type: object
                          required: [expr]
                          properties:
                            alert: *text
                            record: *text
                            expr: {x-kubernetes-int-or-string: true}
                            for: *text
                            keep_firing_for: *text
                            labels: &map {type: object, additionalProperties: *text}
                            annotations: *map
