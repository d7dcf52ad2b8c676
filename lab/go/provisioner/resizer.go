package provisioner

import (
	"context"
	"fmt"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"

	"warren/lab/follow"
)

// resizeClaims gives each claim the size that it asks for. A directory has no size, so only the status changes.
func resizeClaims(ctx context.Context, client kubernetes.Interface, factory informers.SharedInformerFactory) error {
	claims := factory.Core().V1().PersistentVolumeClaims()
	resize := func(ctx context.Context) error {
		all, err := claims.Lister().List(labels.Everything())
		if err != nil {
			return err
		}
		for _, claim := range all {
			wanted := claim.Spec.Resources.Requests.Storage()
			if claim.Status.Phase != core.ClaimBound || wanted.Cmp(*claim.Status.Capacity.Storage()) <= 0 {
				continue
			}
			patch := fmt.Appendf(nil, `{"status":{"capacity":{"storage":%q}}}`, wanted.String())
			if _, err := client.CoreV1().PersistentVolumeClaims(claim.Namespace).Patch(
				ctx, claim.Name, types.MergePatchType, patch, meta.PatchOptions{}, "status"); err != nil {
				return err
			}
		}
		return nil
	}
	return follow.Changes(ctx, "resizer", factory, resize, claims.Informer())
}
