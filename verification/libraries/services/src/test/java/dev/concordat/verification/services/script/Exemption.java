package dev.concordat.verification.services.script;

import dev.concordat.verification.services.script.Operation.Action;
import dev.concordat.verification.services.script.Operation.Boundary;
import dev.concordat.verification.services.script.Operation.Single;
import java.util.Set;

/** Code that the generator avoids, because it behaves differently in a monolith. */
enum Exemption {
    /** A callee has its own persistence context, so its JPA changes need its own {@code @Transactional}. */
    JPA_CHANGE_WITHOUT_TRANSACTION,
    /** For the same reason, its lazy loads need {@code @Transactional} or open-in-view. */
    LAZY_LOAD_WITHOUT_TRANSACTION,
    /** A callee's {@code readOnly} applies, where a monolith would join the caller's writable transaction. */
    WRITE_IN_READ_ONLY_TRANSACTION,
    /** A write that is closed without a commit cannot be undone alone, so it aborts the transaction. */
    UNCOMMITTED_WRITE,
    /** A call back has another persistence context, which lacks the caller's unflushed changes. */
    CALL_BACK_SHARES_ENTITIES,
    /** The caller's entities miss the writes of a call back, so their later updates are refused. */
    CALL_BACK_OUTDATES_ENTITIES,
    /** JPA flushes at the end of each local transaction, so a duplicate key fails earlier. */
    JPA_DUPLICATE_KEY,
    /** A callee's {@code BEFORE_COMMIT} listener runs when its own work ends, so later calls see its writes. */
    READ_OF_A_LISTENERS_WRITE,
    /** A cache stores nothing that the transaction may have written, so it keeps other values than a monolith's. */
    CHANGE_WITHOUT_EVICTION;

    boolean applies(Single single, Place place, Set<Single> earlier) {
        Action action = single.action();
        boolean jpa = place.setup().usesJpa();
        boolean bare = place.transaction() == Boundary.NONE;
        boolean readsBalance = action == Action.READ_BALANCE || action == Action.READ_CACHED;
        boolean usesRows = action.writes() || readsBalance || action == Action.READ_ITEMS;
        return switch (this) {
            case JPA_CHANGE_WITHOUT_TRANSACTION -> jpa && bare && action.writes();
            case LAZY_LOAD_WITHOUT_TRANSACTION -> jpa && bare && readsBalance && !place.isInView();
            case WRITE_IN_READ_ONLY_TRANSACTION ->
                place.transaction() == Boundary.READ_ONLY && (action.writes() || action == Action.AUDIT);
            case UNCOMMITTED_WRITE -> bare && action.writes() && !place.commitsStatements();
            case CALL_BACK_SHARES_ENTITIES ->
                jpa && usesRows && place.isCallBackToOpenContext() != (single.customer() == Script.CALLBACK_CUSTOMER);
            case CALL_BACK_OUTDATES_ENTITIES ->
                place.isCallBackToOpenContext() && action.writes() && action != Action.INSERT;
            case JPA_DUPLICATE_KEY -> jpa && action == Action.INSERT && earlier.contains(single);
            case READ_OF_A_LISTENERS_WRITE -> action == Action.AUDIT && single.customer() != Script.AUDIT_CUSTOMER;
            case CHANGE_WITHOUT_EVICTION ->
                single.customer() == Script.CACHED_CUSTOMER
                        && (action == Action.DEPOSIT || action == Action.DEPOSIT_IN_BULK);
        };
    }
}
