import { release } from 'node:os';

/** Says how to have NetworkPolicies enforced. A Pod shares the kernel of its machine, whose name shows the platform. */
export function suggestPolicyEnforcement(kernel = release()): string {
  if (/talos/i.test(kernel))
    return 'Enforce NetworkPolicies: set kubeNetworkPoliciesEnabled: true for Flannel on Talos, or install Cilium.';
  if (/wsl2/i.test(kernel))
    return 'Enforce NetworkPolicies: kind’s own network plugin ignores them on some WSL 2 kernels, so install Calico.';
  return 'Enforce NetworkPolicies: enable them in the network plugin or at your provider, or install Cilium or Calico.';
}
