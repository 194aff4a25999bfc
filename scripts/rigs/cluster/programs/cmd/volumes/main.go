// Command volumes gives each PersistentVolumeClaim of its storage class a folder of the one node, and removes it with the claim.
package main

import (
	"context"
	"flag"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
)

// The controller manager leaves volumes with this note to whoever made them.
const provisionedBy = "pv.kubernetes.io/provisioned-by"

type provisioner struct {
	client kubernetes.Interface
	// class is the name of the storage class, and of this provisioner.
	class, node, folder string
}

func main() {
	kubeconfig := flag.String("kubeconfig", "", "file with the address of the API server")
	p := provisioner{}
	flag.StringVar(&p.class, "class", "", "storage class of the claims")
	flag.StringVar(&p.node, "node", "", "name of this node")
	flag.StringVar(&p.folder, "folder", "", "where the folders are made")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	config, err := clientcmd.BuildConfigFromFlags("", *kubeconfig)
	if err != nil {
		klog.Fatal(err)
	}
	p.client = kubernetes.NewForConfigOrDie(config)

	factory := informers.NewSharedInformerFactory(p.client, 0)
	follow(factory.Core().V1().PersistentVolumeClaims().Informer(), func(claim *v1.PersistentVolumeClaim) error {
		return p.provide(ctx, claim)
	})
	follow(factory.Core().V1().PersistentVolumes().Informer(), func(volume *v1.PersistentVolume) error {
		return p.remove(ctx, volume)
	})
	factory.Start(ctx.Done())
	<-ctx.Done()
}

func follow[T any](informer cache.SharedIndexInformer, act func(T) error) {
	handle := func(object any) {
		if err := act(object.(T)); err != nil {
			klog.Error(err)
		}
	}
	informer.AddEventHandler(cache.ResourceEventHandlerFuncs{ //nolint:errcheck
		AddFunc:    handle,
		UpdateFunc: func(_, object any) { handle(object) },
	})
}

func (p *provisioner) provide(ctx context.Context, claim *v1.PersistentVolumeClaim) error {
	if claim.Status.Phase != v1.ClaimPending || claim.Spec.StorageClassName == nil || *claim.Spec.StorageClassName != p.class {
		return nil
	}
	name := "pvc-" + string(claim.UID)
	path := filepath.Join(p.folder, name)
	if err := os.MkdirAll(path, 0o755); err != nil {
		return err
	}
	volume := &v1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{provisionedBy: p.class}},
		Spec: v1.PersistentVolumeSpec{
			StorageClassName:              p.class,
			Capacity:                      claim.Spec.Resources.Requests,
			AccessModes:                   claim.Spec.AccessModes,
			PersistentVolumeReclaimPolicy: v1.PersistentVolumeReclaimDelete,
			ClaimRef:                      &v1.ObjectReference{Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID},
			// Unlike a hostPath, the folder is given to the fsGroup of its pod.
			PersistentVolumeSource: v1.PersistentVolumeSource{Local: &v1.LocalVolumeSource{Path: path}},
			NodeAffinity: &v1.VolumeNodeAffinity{Required: &v1.NodeSelector{NodeSelectorTerms: []v1.NodeSelectorTerm{{
				MatchExpressions: []v1.NodeSelectorRequirement{{Key: v1.LabelHostname, Operator: v1.NodeSelectorOpIn, Values: []string{p.node}}},
			}}}},
		},
	}
	_, err := p.client.CoreV1().PersistentVolumes().Create(ctx, volume, metav1.CreateOptions{})
	if errors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

func (p *provisioner) remove(ctx context.Context, volume *v1.PersistentVolume) error {
	if volume.Status.Phase != v1.VolumeReleased || volume.Annotations[provisionedBy] != p.class || volume.DeletionTimestamp != nil {
		return nil
	}
	if err := os.RemoveAll(volume.Spec.Local.Path); err != nil {
		return err
	}
	return p.client.CoreV1().PersistentVolumes().Delete(ctx, volume.Name, metav1.DeleteOptions{})
}
