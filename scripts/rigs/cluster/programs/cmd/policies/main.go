// Command policies enforces NetworkPolicy objects on the one node of the test cluster: the first packet of each connection of a pod
// waits in the kernel until sigs.k8s.io/kube-network-policies has judged it.
package main

import (
	"context"
	"flag"
	"os/signal"
	"syscall"
	"time"

	nfqueue "github.com/florianl/go-nfqueue/v2"
	"k8s.io/klog/v2"
)

func main() {
	kubeconfig := flag.String("kubeconfig", "", "file with the address of the API server")
	node := flag.String("node", "", "name of this node")
	podNetwork := flag.String("pod-network", "", "the addresses of pods, like 10.244.0.0/16")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	judge, err := newJudge(ctx, *kubeconfig, *node, *podNetwork)
	if err != nil {
		klog.Fatal(err)
	}
	if err := enforce(ctx, judge); err != nil {
		klog.Fatal(err)
	}
}

func enforce(ctx context.Context, judge *judge) error {
	queue, err := nfqueue.Open(&nfqueue.Config{
		NfQueue:      queueNumber,
		Flags:        nfqueue.NfQaCfgFlagGSO,
		MaxPacketLen: 128, // the headers
		MaxQueueLen:  4096,
		Copymode:     nfqueue.NfQnlCopyPacket,
		WriteTimeout: time.Second,
	})
	if err != nil {
		return err
	}
	defer queue.Close()
	answer := func(id uint32, headers []byte) {
		verdict := nfqueue.NfDrop
		if judge.allows(ctx, headers) {
			verdict = nfqueue.NfAccept
		}
		if err := queue.SetVerdict(id, verdict); err != nil {
			klog.ErrorS(err, "the kernel did not take a verdict")
		}
	}
	take := func(packet nfqueue.Attribute) int {
		// Beside the others, because one may wait for its pod to be known.
		go answer(*packet.PacketID, append([]byte{}, *packet.Payload...))
		return 0
	}
	if err := queue.RegisterWithErrorFunc(ctx, take, func(error) int { return 0 }); err != nil {
		return err
	}
	if err := divertNewConnections(); err != nil {
		return err
	}
	klog.Info("enforcing")
	<-ctx.Done()
	return nil
}
