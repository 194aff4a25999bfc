# scripts/bootstrap-org.sh {{org}} --environment production
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../base]
components: [../shipped/production]
