package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.action.OperatorActionLog;
import dev.concordat.coordinator.action.Operators;
import dev.concordat.coordinator.log.BackupCodec;
import dev.concordat.coordinator.log.BackupHeader;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.springframework.http.ContentDisposition;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

/**
 * Serves backups: a point-in-time copy of the replicated state, from any node, while entries continue to be applied.
 */
@RestController
@Tag(name = "Operators")
final class BackupController {

    private static final int BUFFER_BYTES = 64 * 1024;
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private final ClusterName name;
    private final ReplicatedLog log;
    private final Coordinator coordinator;
    private final OperatorActionLog actionLog;
    private final InstantSource clock;

    BackupController(
            ClusterName name,
            ReplicatedLog log,
            Coordinator coordinator,
            OperatorActionLog actionLog,
            InstantSource clock) {
        this.actionLog = actionLog;
        this.name = name;
        this.log = log;
        this.coordinator = coordinator;
        this.clock = clock;
    }

    @GetMapping("/v1/cluster/backup")
    @Operation(
            operationId = "backup",
            summary = "Download a backup",
            description = "A consistent copy of everything acknowledged before this request. The file ends with its"
                    + " own digest, so a truncated file is rejected on restore.")
    @ApiResponse(
            responseCode = "200",
            description = "the backup",
            content =
                    @Content(
                            mediaType = MediaType.APPLICATION_OCTET_STREAM_VALUE,
                            schema = @Schema(type = "string", format = "binary")))
    ResponseEntity<StreamingResponseBody> backup(HttpServletRequest request) {
        OperatorActionLog.Attempt attempt = actionLog.begin(Operators.action(request, "backup", null, null));
        LogStatus status = log.status();
        CoordinatorState state = coordinator.read();
        Instant now = clock.instant();
        BackupHeader header = new BackupHeader(
                state.nodes().level(),
                name.cluster(),
                name.generation(),
                status.node(),
                status.indices().applied(),
                status.term(),
                new LogTime(now.toEpochMilli()));
        String file = "concordat-" + name.cluster() + "-" + TIMESTAMP_FORMAT.format(now) + ".backup";
        return ResponseEntity.ok()
                .contentType(MediaType.APPLICATION_OCTET_STREAM)
                .header(
                        HttpHeaders.CONTENT_DISPOSITION,
                        ContentDisposition.attachment().filename(file).build().toString())
                .body(out -> {
                    try {
                        BackupCodec.write(header, state, new BufferedOutputStream(out, BUFFER_BYTES));
                    } catch (IOException brokenOff) {
                        // Spring interrupts this thread when the client disconnects, which would abandon the write.
                        Thread.startVirtualThread(
                                () -> attempt.end(ActionResult.Kind.FAILED, "The download broke off."));
                        throw brokenOff;
                    }
                    attempt.end(ActionResult.Kind.DONE, null);
                });
    }
}
