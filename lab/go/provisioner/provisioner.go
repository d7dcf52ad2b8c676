// Package provisioner makes volumes out of directories, each bound to a zone. The machinery is
// Kubernetes' own library for external provisioners; only making and removing a directory is ours.
package provisioner

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/sig-storage-lib-external-provisioner/v13/controller"

	"warren/lab/follow"
)

// Name is what a storage class names as its provisioner.
const Name = "lab.warren.dev/local-path"

// The clouds' drivers get directories too, so that a class for EKS, AKS or GKE works as it is written.
var cloudDrivers = []string{"ebs.csi.aws.com", "disk.csi.azure.com", "pd.csi.storage.gke.io"}

type directories struct {
	root   string
	client kubernetes.Interface
}

// Provision makes a directory that any user of a pod may write to, since the volume is a local path
// and each pod sees its own only.
func (d directories) Provision(ctx context.Context, options controller.ProvisionOptions) (*core.PersistentVolume, controller.ProvisioningState, error) {
	node, err := d.client.CoreV1().Nodes().Get(ctx, options.SelectedNodeName, meta.GetOptions{})
	if err != nil {
		return nil, controller.ProvisioningFinished, err
	}
	path := filepath.Join(d.root, options.PVC.Namespace+"_"+options.PVC.Name+"_"+options.PVName)
	if err := os.MkdirAll(path, 0o777); err != nil {
		return nil, controller.ProvisioningFinished, err
	}
	if err := os.Chmod(path, 0o777); err != nil {
		return nil, controller.ProvisioningFinished, err
	}
	zone := []core.NodeSelectorRequirement{{Key: core.LabelTopologyZone, Operator: core.NodeSelectorOpIn, Values: []string{node.Labels[core.LabelTopologyZone]}}}
	return &core.PersistentVolume{
		ObjectMeta: meta.ObjectMeta{Name: options.PVName},
		Spec: core.PersistentVolumeSpec{
			PersistentVolumeReclaimPolicy: *options.StorageClass.ReclaimPolicy,
			AccessModes:                   options.PVC.Spec.AccessModes,
			Capacity:                      core.ResourceList{core.ResourceStorage: options.PVC.Spec.Resources.Requests[core.ResourceStorage]},
			PersistentVolumeSource:        core.PersistentVolumeSource{Local: &core.LocalVolumeSource{Path: path}},
			NodeAffinity: &core.VolumeNodeAffinity{Required: &core.NodeSelector{
				NodeSelectorTerms: []core.NodeSelectorTerm{{MatchExpressions: zone}}}},
		},
	}, controller.ProvisioningFinished, nil
}

// Delete removes the directory, if it is one of ours.
func (d directories) Delete(_ context.Context, volume *core.PersistentVolume) error {
	if volume.Spec.Local == nil || !strings.HasPrefix(volume.Spec.Local.Path, d.root+string(filepath.Separator)) {
		return fmt.Errorf("volume %s is not below %s", volume.Name, d.root)
	}
	return os.RemoveAll(volume.Spec.Local.Path)
}

// Command is the provisioner of one region.
func Command() *cobra.Command {
	var kubeconfig, root string
	command := &cobra.Command{
		Use:   "provisioner",
		Short: "Make volumes out of directories",
		RunE: func(command *cobra.Command, _ []string) error {
			client, factory, err := follow.Connect(kubeconfig)
			if err != nil {
				return err
			}
			go controller.NewProvisionController(command.Context(), client, Name, directories{root, client},
				controller.LeaderElection(false), controller.AdditionalProvisionerNames(cloudDrivers)).Run(command.Context())
			return resizeClaims(command.Context(), client, factory)
		},
	}
	command.Flags().StringVar(&kubeconfig, "kubeconfig", "", "how to reach the region's API server")
	command.Flags().StringVar(&root, "root", "", "directory that the volumes are made in")
	return command
}
