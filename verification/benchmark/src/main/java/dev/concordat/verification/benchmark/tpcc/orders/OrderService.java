package dev.concordat.verification.benchmark.tpcc.orders;

import dev.concordat.verification.benchmark.tpcc.Terminal;
import dev.concordat.verification.benchmark.tpcc.customers.CustomerController;
import dev.concordat.verification.benchmark.tpcc.stock.StockController.Offer;
import dev.concordat.verification.benchmark.tpcc.stock.StockController.Withdrawal;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/** The New-Order transaction (clause 2.4.2). Each call to the stock service covers all lines. */
public class OrderService {

    private static final ParameterizedTypeReference<Map<Integer, Offer>> OFFERS = new ParameterizedTypeReference<>() {};

    private final Warehouse.Repository warehouses;
    private final District.Repository districts;
    private final CustomerOrder.Repository orders;
    private final NewOrder.Repository newOrders;
    private final OrderLine.Repository lines;
    private final RestClient customers;
    private final RestClient stock;

    OrderService(
            Warehouse.Repository warehouses,
            District.Repository districts,
            CustomerOrder.Repository orders,
            NewOrder.Repository newOrders,
            OrderLine.Repository lines,
            RestClient customers,
            RestClient stock) {
        this.warehouses = warehouses;
        this.districts = districts;
        this.orders = orders;
        this.newOrders = newOrders;
        this.lines = lines;
        this.customers = customers;
        this.stock = stock;
    }

    /** Returns the total, with the discount and taxes. */
    @Transactional
    public BigDecimal place(Terminal.Order input) {
        Warehouse warehouse = warehouses.findById(input.warehouse()).orElseThrow();
        District district = districts.lock(input.district());
        CustomerController.Terms terms = customers
                .get()
                .uri("/customers/{id}", input.customer())
                .retrieve()
                .requiredBody(CustomerController.Terms.class);
        CustomerOrder order = orders.save(new CustomerOrder(input, district.takeOrderNumber()));
        newOrders.save(new NewOrder(order));
        return addLines(order, input)
                .multiply(BigDecimal.ONE.subtract(terms.discount()))
                .multiply(BigDecimal.ONE.add(warehouse.tax).add(district.tax));
    }

    /** Returns the sum of their amounts. */
    private BigDecimal addLines(CustomerOrder order, Terminal.Order input) {
        Withdrawal[] withdrawals =
                stock.post().uri("/withdrawals").body(input).retrieve().requiredBody(Withdrawal[].class);
        List<Integer> items = input.lines().stream().map(Terminal.Line::item).toList();
        Map<Integer, Offer> offers = stock.get()
                .uri(url -> url.path("/items").queryParam("id", items).build())
                .retrieve()
                .requiredBody(OFFERS);
        BigDecimal sum = BigDecimal.ZERO;
        for (int number = 0; number < order.lineCount; number++) {
            Terminal.Line line = input.lines().get(number);
            Offer offer = offers.get(line.item());
            if (offer == null) {
                throw new UnknownItemException(line.item());
            }
            sum = sum.add(lines.save(new OrderLine(order, number, line, offer.price(), withdrawals[number].distInfo()))
                    .amount);
        }
        return sum;
    }
}
