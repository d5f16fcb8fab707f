package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.SagaLimits;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Begins sagas. All later requests use the routes of transactions. */
@RestController
@RequestMapping("/v1/sagas")
@Tag(name = "Transactions")
final class SagaController {

    private final Coordinator coordinator;
    private final Identifiers identifiers;
    private final ViewMapper viewMapper;
    private final Duration defaultTimeout;

    SagaController(Coordinator coordinator, Identifiers identifiers, ViewMapper viewMapper, SagaLimits limits) {
        this.coordinator = coordinator;
        this.identifiers = identifiers;
        this.viewMapper = viewMapper;
        this.defaultTimeout = Collections.min(List.of(TransactionController.DEFAULT_TIMEOUT, limits.maxLifetime()));
    }

    @PostMapping
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "beginSaga",
            summary = "Begin a saga with a new id",
            description = "A saga is a transaction whose steps are cancelled one at a time, last first. The default"
                    + " timeout is PT60S, and the maximum is max-saga-lifetime.")
    @ApiResponse(responseCode = "201", description = "begun; Location is its URL")
    ResponseEntity<TransactionView> begin(
            @RequestBody(required = false) @Nullable SagaRequest body, HttpServletRequest http) {
        Reply.Accepted accepted = apply(null, body, http);
        return respond(HttpStatus.CREATED, accepted.transaction());
    }

    @PutMapping("/{id}")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "beginSagaWithId",
            summary = "Begin a saga with the given id",
            description = "Idempotent: a repeated request changes neither the name nor the deadline.")
    @ApiResponse(responseCode = "201", description = "begun; Location is its URL")
    @ApiResponse(responseCode = "200", description = "already begun")
    ResponseEntity<TransactionView> beginWithId(
            @PathVariable String id,
            @RequestBody(required = false) @Nullable SagaRequest body,
            HttpServletRequest http) {
        Reply.Accepted accepted = apply(identifiers.transaction(id), body, http);
        return respond(accepted.changed() ? HttpStatus.CREATED : HttpStatus.OK, accepted.transaction());
    }

    private Reply.Accepted apply(@Nullable TransactionId id, @Nullable SagaRequest body, HttpServletRequest http) {
        SagaRequest request = body == null ? new SagaRequest(null, null, null) : body;
        Duration timeout = Objects.requireNonNullElse(request.timeout(), defaultTimeout);
        return Rejections.acceptedOrThrow(coordinator.beginSaga(
                id, request.name(), request.label(), timeout, TurnController.heartbeatOf(http), Requesters.of(http)));
    }

    private ResponseEntity<TransactionView> respond(HttpStatus status, GlobalTransaction saga) {
        return ResponseEntity.status(status)
                .location(URI.create("/v1/transactions/" + saga.id()))
                .body(viewMapper.of(saga));
    }
}
