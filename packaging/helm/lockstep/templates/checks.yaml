{{- /* Refuses values that the schema cannot judge. `lookup` finds nothing under `helm template`. */ -}}
{{- $name := include "lockstep.name" . }}
{{- $namespace := .Release.Namespace }}

{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,37}[a-z0-9])?$" $name) }}
{{- fail (printf "%s cannot name a Service and its jobs: in the release name or in fullnameOverride, use at most 39 lowercase letters, digits and '-', and begin with a letter" $name) }}
{{- end }}

{{- if eq (toString .Values.enabled) "false" }}
{{- fail (printf "enabled is false, but only a parent chart can leave this one out: give its dependency the line 'condition: %s.enabled'" .Chart.Name) }}
{{- end }}

{{- /* Under another name the members would get empty volumes. A parent chart may add a second cluster by naming it. */}}
{{- $named := and (include "lockstep.isDependency" .) .Values.fullnameOverride }}
{{- if and .Release.IsUpgrade (not $named) (not (lookup "apps/v1" "StatefulSet" $namespace (printf "%s-n1" $name))) }}
{{- range (lookup "apps/v1" "StatefulSet" $namespace "").items }}
{{- if and (eq (dig "labels" "member" "" .metadata) "n1") (eq (dig "annotations" "meta.helm.sh/release-name" "" .metadata) $.Release.Name) }}
{{- $present := trimSuffix "-n1" .metadata.name }}
{{- fail (printf "this release has the cluster %s, and %s would be a new one with empty volumes: to keep the data, set fullnameOverride=%s" $present $name $present) }}
{{- end }}
{{- end }}
{{- end }}

{{- if and (.Values.service).loadBalancerSourceRanges (ne (.Values.service.type | default "") "LoadBalancer") }}
{{- fail "service.loadBalancerSourceRanges limits only a load balancer: set service.type=LoadBalancer, or remove the ranges" }}
{{- end }}
{{- range .Values.extraVolumes }}
{{- if has .name (list "data" "tls") }}
{{- fail (printf "extraVolumes has %s, but the chart has a volume of this name: use another one" .name) }}
{{- end }}
{{- end }}
{{- range (.Values.certificates).clients }}
{{- if regexMatch "^n[1-7]$" . }}
{{- fail (printf "certificates.clients has %s, but that secret belongs to a member: use another name" .) }}
{{- end }}
{{- end }}
{{- range .Values.extraArgs }}
{{- if regexMatch "^--(id|data|cluster|join|join-as|replace|abandon-cluster|client|client-url|peer|peer-address|tls|journal|zookeeper|zookeeper-plain|client-plain)=" . }}
{{- fail (printf "extraArgs has %s, but the chart controls this option: remove it" .) }}
{{- end }}
{{- if and $.Values.zones (hasPrefix "--zone=" .) }}
{{- fail (printf "extraArgs has %s, but zones sets this option: remove one of them" .) }}
{{- end }}
{{- end }}
{{- range .Values.extraEnv }}
{{- if regexMatch "^(POD|MEMBER|MEMBER_NAMESPACE|LOCKSTEP_(HEAP|JOIN_AS|REPLACE|ABANDON_CLUSTER|JOURNAL))$" .name }}
{{- fail (printf "extraEnv has %s, but the chart controls this variable: remove it" .name) }}
{{- end }}
{{- end }}
{{- range list "app" "member" }}
{{- if hasKey $.Values.podLabels . }}
{{- fail (printf "podLabels has %s, but the chart selects pods by this label: use another name" .) }}
{{- end }}
{{- end }}

{{- /* The kernel would kill the members one after the other, when their heaps fill. */}}
{{- $heap := regexFind "^[0-9]+" .Values.heap | atoi | mul (ternary 1024 1 (hasSuffix "g" (lower .Values.heap))) }}
{{- if lt $heap 128 }}
{{- fail (printf "heap is %s: give at least 128m" .Values.heap) }}
{{- end }}
{{- with dig "limits" "memory" "" .Values.resources | toString }}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := regexFind "[A-Za-z]*$" . }}
{{- $needed := add $heap (div $heap 4) 256 }}
{{- if lt (mulf (trimSuffix $unit .) (get $units $unit | default 0)) (mulf $needed 1048576) }}
{{- fail (printf "a heap of %s needs %dMi of memory, but resources.limits.memory is %s: raise the limit, or lower the heap" $.Values.heap $needed .) }}
{{- end }}
{{- end }}

{{- /* Without its StatefulSet a member would still count as a voter. */}}
{{- range $id := slice (splitList " " (include "lockstep.ids" 7)) (int .Values.members) }}
{{- if lookup "apps/v1" "StatefulSet" $namespace (printf "%s-%s" $name $id) }}
{{- fail (printf "members is %d, but %s still exists. To remove it, first run: lockstep member remove %s && kubectl delete statefulset/%s-%s pvc/data-%s-%s-0" (int $.Values.members) $id $id $name $id $name $id) }}
{{- end }}
{{- end }}

{{- /* cert-manager replaces the certificates of all members at once, and running members load them. */}}
{{- if .Values.certManager.enabled }}
{{- $issuer := .Values.certManager.issuer }}
{{- if not $issuer.name }}
{{- fail "certManager.enabled needs certManager.issuer.name" }}
{{- end }}
{{- $cluster := include "lockstep.certificateCluster" . }}
{{- range $id := splitList " " (include "lockstep.ids" .Values.members) }}
{{- with lookup "v1" "Secret" $namespace (printf "%s-%s-tls" $name $id) }}
{{- $certificate := dig "data" "tls.crt" "" . | b64dec | regexFind "CERTIFICATE-----[^-]+" | trimPrefix "CERTIFICATE-----" | nospace | b64dec }}
{{- $present := regexFind "urn:lockstep:[^:]+" $certificate | trimPrefix "urn:lockstep:" }}
{{- if and $present (ne $present $cluster) }}
{{- fail (printf "the certificate in %s is of the cluster %s, and members refuse one of %s: set certManager.cluster=%s" .metadata.name $present $cluster $present) }}
{{- end }}
{{- $notes := .metadata.annotations | default dict }}
{{- $same := and (eq (get $notes "cert-manager.io/issuer-name") $issuer.name) (eq (get $notes "cert-manager.io/issuer-kind") $issuer.kind) }}
{{- if not (or $same (eq $.Values.certManager.confirmedIssuer $issuer.name)) }}
{{- fail (printf "the certificate in %s is not from the %s %s, and with another CA the members would reject each other. If they trust its CA, set certManager.confirmedIssuer=%s" .metadata.name $issuer.kind $issuer.name $issuer.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
