package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.CommandRecord;
import dev.concordat.coordinator.log.wire.ReceiptRecord;
import dev.concordat.coordinator.log.wire.ReportedCallsRecord;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.ReportedCalls;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes and decodes the reported calls of plain REST callers. */
final class CallCodec {

    private CallCodec() {}

    static CommandRecord.ReportCall encode(Command.ReportCall from) {
        CommandRecord.ReportCall.Builder builder = CommandRecord.ReportCall.newBuilder()
                .setTransaction(from.id().value())
                .setCall(from.call().value())
                .setParticipant(from.participant().value())
                .addAllBranches(ValueCodec.mapAll(from.branches(), ValueCodec::encode))
                .addAllReceipts(encodeReceipts(from.receipts()));
        Optional.ofNullable(from.veto()).ifPresent(builder::setVeto);
        return builder.build();
    }

    static Command decode(CommandRecord.ReportCall from) {
        return new Command.ReportCall(
                new TransactionId(from.getTransaction()),
                new BranchId(from.getCall()),
                new ParticipantName(from.getParticipant()),
                ValueCodec.mapAll(from.getBranchesList(), BranchSpecCache::decode),
                decodeReceipts(from.getReceiptsList()),
                from.hasVeto() ? from.getVeto() : null);
    }

    static ReportedCallsRecord encode(ReportedCalls from) {
        return ReportedCallsRecord.newBuilder()
                .setTicketHash(from.ticketHash())
                .addAllIds(ValueCodec.mapAll(from.ids(), BranchId::value))
                .addAllReceipts(encodeReceipts(from.receipts()))
                .build();
    }

    static ReportedCalls decode(ReportedCallsRecord from) {
        return new ReportedCalls(
                from.getTicketHash(),
                ValueCodec.mapAll(from.getIdsList(), BranchId::new),
                decodeReceipts(from.getReceiptsList()));
    }

    private static List<ReceiptRecord> encodeReceipts(SortedMap<BranchId, Long> receipts) {
        return receipts.entrySet().stream()
                .map(receipt -> ReceiptRecord.newBuilder()
                        .setBranch(receipt.getKey().value())
                        .setSum(receipt.getValue())
                        .build())
                .toList();
    }

    private static SortedMap<BranchId, Long> decodeReceipts(List<ReceiptRecord> records) {
        SortedMap<BranchId, Long> receipts = new TreeMap<>();
        records.forEach(receipt -> receipts.put(new BranchId(receipt.getBranch()), receipt.getSum()));
        return receipts;
    }
}
