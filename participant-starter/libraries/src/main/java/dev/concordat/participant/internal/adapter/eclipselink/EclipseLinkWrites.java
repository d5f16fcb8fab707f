package dev.concordat.participant.internal.adapter.eclipselink;

import static dev.concordat.participant.internal.adapter.eclipselink.EclipseLinkCacheGuard.property;

import dev.concordat.participant.LastWriterWins;
import dev.concordat.participant.internal.jdbc.lostupdate.LibraryHints;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.MissedWork;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.beans.BeanWrapper;
import org.springframework.transaction.IllegalTransactionStateException;

/** Handles the writes of the entities that are in the shared cache, or whose last writer wins. */
final class EclipseLinkWrites {

    private EclipseLinkWrites() {}

    /** The listener costs reflection for each query, so only a session with such entities gets it. */
    static void register(Object session) {
        if (((Map<?, ?>) property(session, "descriptors"))
                .values().stream().anyMatch(each -> EclipseLinkCacheGuard.isShared(each) || lastWriterWins(each))) {
            QueryListener.register(session, EclipseLinkWrites::beforeWrite);
        }
    }

    private static void beforeWrite(BeanWrapper query, Object descriptor) {
        boolean shared = EclipseLinkCacheGuard.isShared(descriptor);
        if (shared && LocalTransactions.currentBranch().isPresent()) {
            throw MissedWork.refusal(new IllegalTransactionStateException("The change of "
                    + property(descriptor, "javaClassName")
                    + " is rejected, because EclipseLink would put it into its shared cache before the global"
                    + " transaction is decided, and an abort would not undo that. Annotate the entity with"
                    + " @Cacheable(false), or set the persistence unit's shared-cache-mode to NONE"));
        }
        for (Object table : (List<?>) property(descriptor, "tableNames")) {
            if (lastWriterWins(descriptor)) {
                LibraryHints.exempt(table.toString());
            } else if (shared && Objects.equals(query.getPropertyValue("objectLevelModifyQuery"), true)) {
                LibraryHints.addCachedTable(table.toString());
            }
        }
    }

    private static boolean lastWriterWins(Object descriptor) {
        return ((Class<?>) property(descriptor, "javaClass")).isAnnotationPresent(LastWriterWins.class);
    }
}
