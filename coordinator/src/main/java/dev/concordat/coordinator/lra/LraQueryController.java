package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Returns and lists LRAs. */
@RestController
@ConditionalOnLra
@RequestMapping(LraSettings.PATH)
final class LraQueryController {

    private static final int MAX_LISTED = 10_000;

    private final LraStore store;
    private final LraSettings settings;

    LraQueryController(LraStore store, LraSettings settings) {
        this.store = store;
        this.settings = settings;
    }

    /** Needs no membership, because a service checks the status of an LRA that it has not joined. */
    @GetMapping("/{lra}/status")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    ResponseEntity<String> status(@PathVariable String lra) {
        String id = LraIds.parse(lra);
        return LraHttp.text(200).body(store.read(id).lra(id).status().wireName());
    }

    @GetMapping("/{lra}")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    ResponseEntity<LraView> find(@PathVariable String lra, HttpServletRequest request) {
        String id = LraIds.parse(lra);
        LraTree tree = store.read(id);
        LraAccess.of(request).requireReader(tree, id);
        return LraHttp.json(LraView.of(tree, tree.lra(id)));
    }

    @GetMapping("/{lra}/participants")
    @AllowedTo(Role.VIEWER)
    ResponseEntity<List<LraParticipantView>> participants(@PathVariable String lra) {
        String id = LraIds.parse(lra);
        LraTree tree = store.read(id);
        Set<String> subtree = tree.subtree(id);
        return LraHttp.json(tree.participants().stream()
                .filter(participant -> subtree.contains(participant.lra()))
                .map(participant -> LraParticipantView.of(tree, participant))
                .toList());
    }

    @GetMapping({"", "/"})
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    ResponseEntity<List<LraView>> list(HttpServletRequest request) {
        String status = LraHttp.parameter(request, "Status");
        return respond(
                status.isEmpty()
                        ? views(store.unfinished(), any -> true, request)
                        : views(store.all(), LraStatus.parse(status)::equals, request));
    }

    @GetMapping("/recovery/failed")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    ResponseEntity<List<LraView>> failed(HttpServletRequest request) {
        return respond(views(store.unfinished(), LraStatus::hasFailed, request));
    }

    /** Retries the caller's pending callbacks like Narayana's recovery scan, and lists the LRAs that still have some. */
    @GetMapping("/recovery")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    ResponseEntity<List<LraView>> recover(HttpServletRequest request) {
        LraAccess access = LraAccess.of(request);
        long deadline = System.nanoTime() + settings.awaitLimit().toNanos();
        List<LraTree> retried = store.unfinished()
                .takeWhile(tree -> System.nanoTime() - deadline < 0)
                .filter(tree -> access.isMember(tree, tree.root().id())
                        && !CallbackPlan.pending(tree).isEmpty())
                .map(tree -> store.update(tree.root().id(), CallbackPlan::retryNow))
                .toList();
        retried.forEach(tree -> store.awaitCallbacks(tree, deadline));
        return respond(views(store.unfinished(), any -> true, request).filter(LraView::recovering));
    }

    private static Stream<LraView> views(
            Stream<LraTree> trees, Predicate<LraStatus> filter, HttpServletRequest request) {
        LraAccess access = LraAccess.of(request);
        return trees.flatMap(tree ->
                LraView.allOf(tree, lra -> filter.test(lra.status()) && access.mayRead(tree, lra.id())));
    }

    private static ResponseEntity<List<LraView>> respond(Stream<LraView> views) {
        return LraHttp.json(views.limit(MAX_LISTED).toList());
    }
}
