package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The further condition under which a holder passes earlier waiters at feature level 6: a waiter does not inherit the
 * blockers of a waiter that it blocks itself. That takes quadratic time, so it serves only to replay entries of that
 * level.
 */
final class Level6Overtaking {

    private final LockTable table;
    private final Map<LockHolder, Integer> bits = new LinkedHashMap<>();

    /** For each free lock, the distinct blockers of its waiters so far. Only holders that wait have a bit. */
    private final Map<LockName, Set<BitSet>> reservations = new LinkedHashMap<>();

    private Level6Overtaking(LockTable table, LockHolder requester) {
        this.table = table;
        bits.put(requester, 0);
        table.waitingHolders().forEach(holder -> bits.putIfAbsent(holder, bits.size()));
    }

    /** Whether the request's holder blocks every earlier waiter for its free locks. */
    static boolean allows(LockTable table, LockWaiter request) {
        Level6Overtaking overtaking = new Level6Overtaking(table, request.holder());
        table.queue().byArrival().headSet(request).forEach(overtaking::visit);
        return overtaking.reservationsFor(request).stream().flatMap(Set::stream).allMatch(blockers -> blockers.get(0));
    }

    private void visit(LockWaiter waiter) {
        BitSet blockers = new BitSet();
        for (LockName name : waiter.names()) {
            Lock lock = table.find(name);
            Integer bit = lock == null || lock.holder().equals(waiter.holder()) ? null : bits.get(lock.holder());
            if (bit != null) {
                blockers.set(bit);
            }
        }
        Integer ownBit = bits.get(waiter.holder());
        List<Set<BitSet>> free = reservationsFor(waiter);
        free.stream()
                .flatMap(Set::stream)
                .filter(earlier -> ownBit == null || !earlier.get(ownBit))
                .forEach(blockers::or);
        free.forEach(reservation -> reservation.add(blockers));
    }

    private List<Set<BitSet>> reservationsFor(LockWaiter waiter) {
        return waiter.names().stream()
                .filter(name -> table.find(name) == null)
                .map(name -> reservations.computeIfAbsent(name, first -> new LinkedHashSet<>()))
                .toList();
    }
}
