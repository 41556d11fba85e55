# Takes over a release of Bitnami's etcd chart with "helm upgrade", while clients keep running. Read "Move from Bitnami's
# chart" in docs/operate/migrate-etcd.md first.

# Keep Bitnami's names and labels, because the name and the selector of a StatefulSet are immutable.
nameOverride: etcd
selectorLabels:
  app.kubernetes.io/component: etcd

# Reuse the volumes. Each member receives its data from the other members, and leaves etcd's directory "data" untouched.
persistence:
  size: 8Gi
  mountPath: /bitnami/etcd
  directory: pharos

# The cluster already exists, so no pod may bootstrap a new cluster.
clusterState: existing

# Generated secrets would not match the running cluster, so only those that you name are used.
auth:
  insecure: true
  existingSecretPasswordKey: etcd-root-password

tls:
  insecureClients: true
  insecurePeers: true
  certFilename: cert.pem
  keyFilename: key.pem
