# Takes over a release of Bitnami's etcd chart with "helm upgrade", while its clients work. Read "Move from Bitnami's
# chart" in docs/operate/kubernetes.md first.

# The same names and labels, because those of a StatefulSet can't change.
nameOverride: etcd
selectorLabels:
  app.kubernetes.io/component: etcd

# The same volumes. Each member gets its data from the others, and leaves etcd's folder "data" untouched.
persistence:
  size: 8Gi
  mountPath: /bitnami/etcd
  folder: pharos

# The cluster exists, so no pod may ever found one.
clusterState: existing

# Bitnami's chart doesn't compact by default.
env:
  PHAROS_AUTO_COMPACTION_RETENTION: null

auth:
  existingSecretPasswordKey: etcd-root-password

tls:
  certFilename: cert.pem
  keyFilename: key.pem
