package dev.concordat.coordinator.log;

/** The cluster uses a feature level that this version does not support, because an older version was started. */
public final class NewerLevelException extends UnreadableLogException {

    NewerLevelException(int level, String description) {
        super(
                description + " is of feature level " + level + ", and this version supports levels up to "
                        + FeatureLevels.supported()
                        + ". The feature level of a cluster cannot be lowered: start this node with the version"
                        + " that the other nodes run, or a newer one. Its data directory is unchanged.",
                null);
    }
}
