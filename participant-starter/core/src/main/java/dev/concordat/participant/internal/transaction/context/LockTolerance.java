package dev.concordat.participant.internal.transaction.context;

/** A use of locks that is rejected unless the application declares it safe, for the rest of one scope. */
public enum LockTolerance {
    OLDER_SNAPSHOT,
    EARLY_UNLOCK;

    private record Grant(LockTolerance tolerance) implements ScopeExtension {}

    public void grantIn(BranchScope scope) {
        if (!isGrantedIn(scope)) {
            scope.extend(new Grant(this));
        }
    }

    public boolean isGrantedIn(BranchScope scope) {
        for (ScopeExtension extension : scope.extensions()) {
            if (extension instanceof Grant grant && grant.tolerance() == this) {
                return true;
            }
        }
        return false;
    }
}
