package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.action.OperatorActionLog;
import dev.concordat.coordinator.action.Operators;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.Command.RecordAction;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.NoContent;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Serves the cluster's status and the operators' cluster administration requests. */
@RestController
@RequestMapping("/v1/cluster")
@Tag(name = "Operators")
final class ClusterController {

    private final ClusterName clusterName;
    private final ReplicatedLog log;
    private final MembershipService membershipService;
    private final OperatorActionLog actionLog;

    ClusterController(
            ClusterName clusterName,
            ReplicatedLog log,
            MembershipService membershipService,
            OperatorActionLog actionLog) {
        this.clusterName = clusterName;
        this.actionLog = actionLog;
        this.log = log;
        this.membershipService = membershipService;
    }

    @GetMapping
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    @Operation(operationId = "cluster", summary = "Show the cluster as this node sees it")
    @ApiResponse(responseCode = "200", description = "nodes, roles and positions in the log")
    ClusterView cluster() {
        return ClusterView.of(clusterName.cluster(), log.status(), log.applied());
    }

    /**
     * The response to a snapshot request.
     *
     * @param snapshotIndex last entry contained in the newest snapshot
     */
    record SnapshotView(long snapshotIndex) {}

    @PostMapping("/snapshots")
    @Operation(operationId = "takeSnapshot", summary = "Write a snapshot on this node now")
    @ApiResponse(responseCode = "200", description = "the snapshot is durable")
    SnapshotView takeSnapshot(@RequestBody(required = false) @Nullable NoContent body, HttpServletRequest request) {
        RecordAction action = Operators.action(request, "snapshot", log.status().node(), null);
        try {
            SnapshotView snapshot = new SnapshotView(log.takeSnapshot());
            // A snapshot needs no leader, so its response does not wait for one.
            if (log.status().leader() != null) {
                actionLog.record(action, ActionResult.Kind.DONE, null);
            }
            return snapshot;
        } catch (LogRefusedException refused) {
            throw Problem.UNAVAILABLE.because(
                    "No snapshot was written: " + refused.getMessage() + ". Retry the request.");
        }
    }

    @PutMapping("/members/{node}")
    @Operation(
            operationId = "seatMember",
            summary = "Add a node, promote a standby or demote a voter",
            description = "A new node catches up before it votes. Only one change runs at a time; repeating the"
                    + " request resumes it.")
    @ApiResponse(responseCode = "200", description = "the member has the requested role")
    ClusterView putMember(
            @PathVariable String node,
            @RequestBody MemberRequest body,
            @RequestParam @Nullable String reason,
            HttpServletRequest request) {
        String name = NodeValidation.nameFromPath(node);
        OperatorActionLog.Attempt attempt =
                actionLog.begin(Operators.action(request, body.votes() ? "seat-voter" : "seat-standby", name, reason));
        attempt.run(() -> membershipService.addOrUpdate(name, body));
        attempt.end(ActionResult.Kind.DONE, null);
        return cluster();
    }

    @DeleteMapping("/members/{node}")
    @Operation(
            operationId = "removeMember",
            summary = "Remove a node permanently",
            description = "A leader transfers leadership first. The node id can never be reused.")
    @ApiResponse(responseCode = "200", description = "the node is not a member")
    ClusterView remove(@PathVariable String node, @RequestParam @Nullable String reason, HttpServletRequest request) {
        String name = NodeValidation.nameFromPath(node);
        // The state machine records the success when the node is forgotten, which also works if this node removes
        // itself.
        actionLog
                .begin(Operators.action(request, RecordAction.REMOVE_MEMBER, name, reason))
                .run(() -> membershipService.remove(name));
        return cluster();
    }

    @PostMapping("/leader")
    @Operation(operationId = "transferLeadership", summary = "Transfer leadership to a voter")
    @ApiResponse(responseCode = "200", description = "the node is the leader")
    ClusterView transferLeadership(
            @RequestBody LeaderRequest body, @RequestParam @Nullable String reason, HttpServletRequest request) {
        OperatorActionLog.Attempt attempt =
                actionLog.begin(Operators.action(request, "hand-over", body.node(), reason));
        attempt.run(() -> membershipService.transferLeadership(body.node()));
        attempt.end(ActionResult.Kind.DONE, null);
        return cluster();
    }
}
