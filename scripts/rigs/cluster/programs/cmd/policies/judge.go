package main

import (
	"context"
	"net"
	"time"

	networking "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	"sigs.k8s.io/kube-network-policies/pkg/api"
	"sigs.k8s.io/kube-network-policies/pkg/network"
	"sigs.k8s.io/kube-network-policies/pkg/networkpolicy"
	"sigs.k8s.io/kube-network-policies/pkg/podinfo"
)

// A pod speaks before the API server has been told its address: its packet waits so long, and is dropped then.
const unknownPodPatience = 10 * time.Second

// judge follows pods, namespaces and policies.
type judge struct {
	podNetwork *net.IPNet
	pods       api.PodInfoProvider
	engine     *networkpolicy.PolicyEngine
}

// newJudge returns once all that there is has been heard of.
func newJudge(ctx context.Context, kubeconfig, node, podNetwork string) (*judge, error) {
	_, addresses, err := net.ParseCIDR(podNetwork)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithTransform(withoutPods(podNetwork)))
	pods, namespaces, policies := factory.Core().V1().Pods(), factory.Core().V1().Namespaces(), factory.Networking().V1().NetworkPolicies()
	byAddress, err := podinfo.NewInformerResolver(pods.Informer())
	if err != nil {
		return nil, err
	}
	provider, err := podinfo.NewInformerProvider(pods, namespaces, nil, nil, []podinfo.IPResolver{byAddress})
	if err != nil {
		return nil, err
	}
	standard := networkpolicy.NewStandardNetworkPolicy(node, namespaces, pods, policies)
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	return &judge{addresses, provider, networkpolicy.NewPolicyEngine(provider, []api.PolicyEvaluator{standard})}, nil
}

// withoutPods keeps pods out of the addresses that may come in, as Cilium does: policies have to name pods by selectors.
// Other plugins admit them by address too, so what passes here passes there.
func withoutPods(podNetwork string) cache.TransformFunc {
	return func(object any) (any, error) {
		policy, isPolicy := object.(*networking.NetworkPolicy)
		if !isPolicy {
			return object, nil
		}
		for _, rule := range policy.Spec.Ingress {
			for _, peer := range rule.From {
				if peer.IPBlock != nil {
					peer.IPBlock.Except = append(peer.IPBlock.Except, podNetwork)
				}
			}
		}
		return policy, nil
	}
}

func (j *judge) allows(ctx context.Context, headers []byte) bool {
	packet, err := network.ParsePacket(headers)
	if err != nil {
		klog.ErrorS(err, "dropped what cannot be read")
		return false
	}
	bothKnown := func(context.Context) (bool, error) { return j.knows(packet.SrcIP) && j.knows(packet.DstIP), nil }
	allowed := false
	if err = wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, unknownPodPatience, true, bothKnown); err == nil {
		allowed, err = j.engine.EvaluatePacket(ctx, &packet)
	}
	klog.InfoS("judged", "from", packet.SrcIP, "to", packet.DstIP, "port", packet.DstPort, "allowed", allowed, "err", err)
	return allowed
}

// knows tells whether an address can be judged: of those of pods, the ones whose pod has been heard of.
func (j *judge) knows(address net.IP) bool {
	if !j.podNetwork.Contains(address) {
		return true
	}
	_, known := j.pods.GetPodInfoByIP(address.String())
	return known
}
