package dev.concordat.verification.benchmark.tpcc.stock;

import dev.concordat.verification.benchmark.tpcc.Terminal;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The parts of New-Order that reduce the stock and read the items. */
@RestController
public class StockController {

    private final Item.Repository items;
    private final Stock.Repository stocks;

    public record Withdrawal(int remaining, boolean original, String distInfo) {}

    public record Offer(String name, BigDecimal price, boolean original) {}

    StockController(Item.Repository items, Stock.Repository stocks) {
        this.items = items;
        this.stocks = stocks;
    }

    /** Withdraws the lines before the first unknown item. Clause 2.4.2.3 requires that work before a rollback too. */
    @PostMapping("/withdrawals")
    @Transactional
    public List<Withdrawal> withdraw(@RequestBody Terminal.Order order) {
        Map<Integer, Stock> locked = stocks
                .lockAll(order.lines().stream().map(Terminal.Line::stock).toList())
                .stream()
                .collect(Collectors.toMap(stock -> stock.id, stock -> stock));
        List<Withdrawal> withdrawals = new ArrayList<>();
        for (Terminal.Line line : order.lines()) {
            Stock stock = locked.get(line.stock());
            if (stock == null) {
                break;
            }
            stock.withdraw(line.quantity(), line.supplier() != order.warehouse(), withdrawals.isEmpty());
            withdrawals.add(new Withdrawal(
                    stock.quantity, stock.details.contains("ORIGINAL"), stock.distInfo(order.district())));
        }
        return withdrawals;
    }

    /** Returns the items that exist, by id. */
    @GetMapping("/items")
    @Transactional(readOnly = true)
    public Map<Integer, Offer> offers(@RequestParam List<Integer> id) {
        return items.findAllById(id).stream()
                .collect(Collectors.toMap(
                        item -> item.id, item -> new Offer(item.name, item.price, item.details.contains("ORIGINAL"))));
    }
}
