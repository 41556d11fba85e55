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
# Helm, leave this empty: an installation then bootstraps a cluster unless the members' volumes already exist. With Argo
# CD or "helm template", set "new" for the first sync, and "existing" as soon as the cluster is running.
clusterState: ""
clusterDomain: cluster.local

# Whether a job removes the members beyond replicaCount before an upgrade. With "auto", the job runs if the StatefulSet
# has more pods than replicaCount, or if Helm cannot look up the StatefulSet. Use "always" after "kubectl scale", and
# "never" while the cluster has no quorum.
shrinkJob: auto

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
  folder: data

# The heap is 384 MiB unless you set PHAROS_HEAP in env. Allow about 500 MiB of memory in addition to the heap.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# Environment variables for the members. Every server flag can be set this way, and null removes a variable. A PHAROS_
# variable overrides the ETCD_ variable with the same name.
env: {}

auth:
  # The name of a secret with the password of the user root. If set, a job creates that user and enables authentication.
  existingSecret: ""
  existingSecretPasswordKey: password

tls:
  # The names of secrets that contain a certificate, its key and the CA certificate. docs/operate/kubernetes.md lists
  # the host names that the certificates must include.
  clientSecret: ""
  peerSecret: ""
  # Allows an installation without peerSecret. Any process that can reach port 2380 can then take control of the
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

# Bootstraps a single-member cluster from a snapshot file in a PersistentVolumeClaim, or from the continuous backup.
restore:
  claim: ""
  file: ""
  fromContinuousBackup: false
  # The revision or the time to restore. Defaults to the latest state in the backup.
  to: ""
  # Set this to the longest TTL of your locks. The restored member waits this long before it serves clients.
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
