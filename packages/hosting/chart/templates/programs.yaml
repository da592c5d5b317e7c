{{- $peers := list }}
{{- $secrets := list }}
{{- $names := list }}
{{- $publicUrls := list }}
{{- $relay := "off" }}
{{- range .Values.oracles }}
  {{- if eq (empty .secret) (empty (or .url .peerUrl)) }}{{ fail "each of oracles needs either a secret, or a url and a peerUrl" }}{{ end }}
  {{- if .secret }}
    {{- $secrets = append $secrets .secret }}
    {{- $names = append $names (print "rackbond-" .secret) }}
    {{- $peers = append $peers (printf "http://rackbond-%s-peers:3001" .secret) }}
    {{- $publicUrls = append $publicUrls (printf "http://rackbond-%s:3000" .secret) }}
  {{- else }}
    {{- $peers = append $peers (.peerUrl | default .url) }}
    {{- $publicUrls = append $publicUrls .url | compact }}
    {{- if not .peerUrl }}{{ $relay = "on" }}{{ end }}
  {{- end }}
{{- end }}
{{- if ne (mod (len $peers) 3) 1 }}{{ fail "oracles must list all 3f+1 signers: 4, 7, 10 …" }}{{ end }}
{{- $all := concat $secrets (list .Values.keeper.secret .Values.api.secret) }}
{{- $prove := .Values.prove | default dict }}
{{- $notify := .Values.notify | default dict }}
{{- if not (kindIs "bool" $prove.enabled) }}{{ fail "set prove.enabled to true or false. Unless somebody runs prove, a false report becomes final" }}{{ end }}
{{- if not (kindIs "bool" $notify.enabled) }}{{ fail "set notify.enabled to true or false. Without notify, nobody hears of a fault" }}{{ end }}
{{- range list $prove $notify }}{{ if .enabled }}{{ $all = append $all .secret }}{{ end }}{{ end }}
{{- if ne (len $all) (len (uniq $all)) }}{{ fail "a key must not run twice: give each program its own secret" }}{{ end }}

{{- range .Values.oracles }}
  {{- if .secret }}
    {{- $settings := merge (dict "RACKBOND_PEERS" (join "," $peers) "RACKBOND_PEER_PORT" "3001") (.settings | default dict) (pick $.Values.oracle.settings "RACKBOND_PEER_RELAY") (dict "RACKBOND_PEER_RELAY" $relay) }}
    {{- include "rackbond.program" (dict "root" $ "verb" "oracle" "secret" .secret "filesOf" .secret "settings" $settings) }}
    {{- if $.Values.intake.replicas }}
      {{- $shared := omit (merge (dict "RACKBOND_PEERS" (join "," $publicUrls)) $settings $.Values.intake.settings $.Values.oracle.settings) "RACKBOND_REPORT_KEY" "RACKBOND_GAS_KEY" "RACKBOND_FILES" "RACKBOND_PEER_PORT" "RACKBOND_PEER_RELAY" }}
      {{- include "rackbond.program" (dict "root" $ "verb" "intake" "secret" .secret "settings" $shared) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if $names }}
  {{- include "rackbond.budget" (dict "names" $names "count" (max 1 (div (len $peers) 3))) }}
{{- end }}

{{- if .Values.keeper.enabled }}
  {{- include "rackbond.program" (dict "root" $ "verb" "keeper" "secret" .Values.keeper.secret "settings" (dict "RACKBOND_KEEPER_PORT" "3002")) }}
{{- end }}

{{- if $prove.enabled }}
  {{- $files := list .Values.api.publicUrl }}
  {{- range .Values.oracles }}{{ $files = append $files .url }}{{ end }}
  {{- $files = $prove.files | default (compact $files) }}
  {{- if not $files }}{{ fail "set prove.files to addresses that serve the published files" }}{{ end }}
  {{- $args := list "every" ($prove.everySec | int | toString) "prove" "--state" "/var/lib/rackbond/data/prove.json" "--allow-private" "--files" }}
  {{- include "rackbond.program" (dict "root" $ "verb" "prove" "secret" $prove.secret "args" (concat $args $files) "settings" dict) }}
{{- end }}

{{- if $notify.enabled }}
  {{- $args := list "notify" "--config" "/dev/shm/rackbond/notify.json" "--state" "/var/lib/rackbond/data/notify.json" }}
  {{- include "rackbond.program" (dict "root" $ "verb" "notify" "secret" $notify.secret "args" $args "settings" dict) }}
{{- end }}

{{- if .Values.api.enabled }}
  {{- $oracle := first $secrets | required "the API serves the files of an oracle: run one here, or set api.enabled=false" }}
  {{- $settings := dict "RACKBOND_PUBLIC_URL" (required "set api.publicUrl" .Values.api.publicUrl) }}
  {{- if .Values.keeper.enabled }}
    {{- $_ := set $settings "RACKBOND_KEEPER_URL" (.Values.api.settings.RACKBOND_KEEPER_URL | default (printf "http://rackbond-%s:3002" .Values.keeper.secret)) }}
  {{- end }}
  {{- include "rackbond.program" (dict "root" $ "verb" "api" "secret" .Values.api.secret "filesOf" $oracle "settings" $settings) }}
{{- end }}
