# docs/operate/kubernetes.md explains how to install, scale, back up and restore.

# The number of members. Change it with "helm upgrade", not with "kubectl scale".
replicaCount: 3

image:
  # Where you have pushed the image.
  repository: pharos
  # The chart's appVersion by default.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Whether members without data may found a cluster ("new") or only join one ("existing"). Leave this empty with Helm: an
# installation then founds a cluster unless the members' volumes exist. With Argo CD or "helm template", set "new" for
# the first sync, and "existing" as soon as the cluster runs.
clusterState: ""
clusterDomain: cluster.local

# When a job removes the members beyond replicaCount before an upgrade. With "auto", it does if the StatefulSet has more
# pods, or if Helm can't look that up. Use "always" after "kubectl scale", and "never" while the cluster has no majority.
shrinkJob: auto

service:
  type: ClusterIP
  annotations: {}

# The pods need no rights in Kubernetes.
serviceAccountName: default

nameOverride: ""
fullnameOverride: ""
# Further labels that select the pods. They can't change later.
selectorLabels: {}

persistence:
  size: 8Gi
  # The default class if empty. Choose fast disks: each write waits for one.
  storageClass: ""
  mountPath: /var/lib/pharos
  # The data directory, inside the volume.
  folder: data

# The heap is 384 MiB unless you set PHAROS_HEAP in env. Allow about 500 MiB more than the heap.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# Any flag of the server as a variable. Null removes one. PHAROS_ overrides ETCD_ with the same name.
env:
  PHAROS_AUTO_COMPACTION_RETENTION: 1h

auth:
  # The name of a secret with the password of the user root. If set, a job creates that user and enables authentication.
  existingSecret: ""
  existingSecretPasswordKey: password

tls:
  # The names of secrets with a certificate, its key and the CA. docs/operate/kubernetes.md lists the names that they need.
  clientSecret: ""
  peerSecret: ""
  # Allows an installation without peerSecret. Whatever reaches port 2380 then controls the cluster, even with users.
  insecurePeers: false
  # Whether clients must present a certificate.
  clientCertAuth: false
  certFilename: tls.crt
  keyFilename: tls.key
  caFilename: ca.crt

networkPolicy:
  # Admits only the members to port 2380, and the pods of this namespace to the ports for clients and metrics. Policies
  # add up, so turn this one off if you have a stricter one.
  enabled: true
  # Who else may reach the ports for clients and metrics, as entries of a NetworkPolicy's "from".
  clientsFrom: []

# For the Prometheus operator. If Prometheus runs in another namespace, add that to networkPolicy.clientsFrom.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects monitors and rules, such as {release: prometheus}.
  labels: {}
  # The rules cover all clusters that Prometheus scrapes, so one release with them is enough.
  rules: true
  # Where the alerts' links to their runbooks lead: a copy of the folder docs.
  docsUrl: file:///opt/pharos/docs
  # A ConfigMap that Grafana's sidecar picks up.
  dashboards: true

snapshots:
  enabled: false
  schedule: "0 * * * *"
  # How many snapshots are kept.
  keep: 24
  # A claim of your own. Otherwise the chart creates one, which outlives the release.
  existingClaim: ""
  size: 20Gi
  storageClass: ""

# Runs "pharos backup", from which any moment can be restored.
continuousBackup:
  enabled: false
  # s3://BUCKET/FOLDER
  to: ""
  # A secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, and AWS_REGION or AWS_ENDPOINT_URL.
  existingSecret: ""
  # A secret with the entry "key", to encrypt the backup.
  encryptionSecret: ""
  retention: 7d
  snapshotInterval: 6h

# Founds a cluster of one member from a snapshot in a claim, or from the continuous backup.
restore:
  claim: ""
  file: ""
  fromContinuousBackup: false
  # A revision or a time; by default the latest moment.
  to: ""
  # The longest TTL of your locks; the member waits this long before it serves.
  leaseWait: 60s

# "soft" prefers different nodes for the members, "hard" requires them. Ignored if affinity is set.
podAntiAffinity: soft
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
extraVolumes: []
extraVolumeMounts: []

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1001
  runAsGroup: 1001
  fsGroup: 1001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
containerSecurityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities:
    drop: [ALL]
