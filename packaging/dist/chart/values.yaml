# docs/operate/kubernetes.md explains how to install, scale, back up and restore.

# The number of members. Change it with "helm upgrade", not with "kubectl scale".
replicaCount: 3

image:
  # The repository to which you pushed the image.
  repository: pharos
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Whether members without data may bootstrap a new cluster ("new") or only join an existing cluster ("existing"). With
# Helm, leave this empty: only an installation may then bootstrap a cluster. With Argo
# CD or "helm template", set "new" for the first sync, and "existing" as soon as the cluster is running.
clusterState: ""
clusterDomain: cluster.local

service:
  type: ClusterIP
  annotations: {}

# The pods need no permissions in Kubernetes.
serviceAccountName: default

nameOverride: ""
fullnameOverride: ""
# Additional labels for the pod selector. They cannot be changed after the installation.
selectorLabels: {}

persistence:
  size: 8Gi
  # Empty selects the default storage class. Choose fast disks, because every write waits for the disk.
  storageClass: ""
  mountPath: /var/lib/pharos
  # The data directory, relative to mountPath.
  directory: data

# The heap is 384 MiB unless you set PHAROS_HEAP in env. Allow about 500 MiB of memory in addition to the heap.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# Environment variables for the members. Every server flag can be set this way, including those that the chart sets,
# and null removes a variable. A PHAROS_ variable overrides the ETCD_ variable with the same name.
env:
  PHAROS_ENABLE_V2: false
  PHAROS_REJECT_EMPTY_PASSWORDS: true
  PHAROS_FEATURE_GATES: InitialCorruptCheck=true,CompactHashCheck=true
  PHAROS_CORRUPT_CHECK_TIME: 1h

auth:
  # The name of a secret with the password of the user root. By default, the chart generates it. If the secret also
  # has the entry backup-password, the backups run as the user backup instead of root.
  existingSecret: ""
  existingSecretPasswordKey: password
  # Runs without authentication, unless existingSecret is set.
  insecure: false

tls:
  # The names of secrets that contain a certificate, its key and the CA certificate. docs/operate/kubernetes.md lists
  # the host names that the certificates must include. By default, the chart generates both secrets.
  clientSecret: ""
  peerSecret: ""
  # Further host names for the generated certificate of the client port, such as the name of a load balancer.
  aliases: []
  # Serves clients without TLS, unless clientSecret is set. Passwords then cross the network in plain text.
  insecureClients: false
  # Runs without peer TLS, unless peerSecret is set. Any process that can reach port 2380 can then take control of the
  # cluster, even if authentication is enabled.
  insecurePeers: false
  # Whether clients must present a certificate.
  clientCertAuth: false
  certFilename: tls.crt
  keyFilename: tls.key
  caFilename: ca.crt

networkPolicy:
  # Allows only the members to reach port 2380, and only pods in this namespace to reach the client and metrics ports.
  # Network policies are additive, so disable this policy if you have a stricter one.
  enabled: true
  # Additional sources that may reach the client and metrics ports, as entries of a NetworkPolicy's "from".
  clientsFrom: []

# Resources for the Prometheus operator. If Prometheus runs in another namespace, add it to networkPolicy.clientsFrom.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects monitors and rules, such as {release: prometheus}.
  labels: {}
  # The rules cover all clusters that Prometheus scrapes, so enable them in only one release.
  rules: true
  # The base URL for the runbook links in the alerts. It must point to a copy of the docs directory.
  docsUrl: file:///opt/pharos/docs
  # Creates a ConfigMap with the dashboards, which Grafana's sidecar loads.
  dashboards: true

snapshots:
  enabled: false
  schedule: "0 * * * *"
  # The number of snapshots to keep.
  keep: 24
  # An existing PersistentVolumeClaim. If empty, the chart creates a claim, which is kept when you uninstall the release.
  existingClaim: ""
  size: 20Gi
  storageClass: ""

# Runs "pharos backup", which enables point-in-time recovery.
continuousBackup:
  enabled: false
  # The destination, as s3://BUCKET/PREFIX.
  to: ""
  # A secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, and AWS_REGION or AWS_ENDPOINT_URL.
  existingSecret: ""
  # A secret whose entry "key" contains the key that encrypts the backup.
  encryptionSecret: ""
  retention: 7d
  snapshotInterval: 6h

# Makes "helm install" restore a snapshot file in a PersistentVolumeClaim, or the continuous backup.
restore:
  # A new name for each restore, such as the date. It prevents a later installation from repeating the restore.
  id: ""
  claim: ""
  file: ""
  fromContinuousBackup: false
  # The revision or the time to restore. Defaults to the latest state in the backup.
  to: ""
  # "keep" or "revert": what happens to the counters, and to the users and passwords, that changed after "to". If a
  # choice is needed, the restore fails, and its log lists what would go back.
  counters: ""
  users: ""
  # How long the restored member waits before it serves clients. Defaults to the longest TTL of a lock in the backup.
  leaseWait: ""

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
