package io.millrace.cli.plan;

import io.millrace.cli.plan.CapacityPlan.Figure;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a plan costs in a month, by the prices in a property file.
///
/// @param currency for the output
/// @param broker   for one machine without its disks
/// @param diskTb   for 1 TB of disk
/// @param copiedTb for 1 TB that replicas copy from each other, which are in different zones
/// @param storeTb  for 1 TB in an object store; null if the file does not say
record MonthlyCost(
        String currency,
        double broker,
        double diskTb,
        double copiedTb,
        @Nullable Double storeTb) {

    private static final String CURRENCY = "currency";
    private static final String BROKER = "broker";
    private static final String DISK_TB = "disk.tb";
    private static final String COPIED_TB = "copied.tb";
    private static final String STORE_TB = "store.tb";
    private static final Set<String> NAMES = Set.of(CURRENCY, BROKER, DISK_TB, COPIED_TB, STORE_TB);

    private static final double SECONDS_PER_MONTH = 365.25 * 86_400 / 12;
    private static final double TB = 1e12;

    /// @throws IllegalArgumentException if a price is missing or wrong
    static MonthlyCost read(Reader file) throws IOException {
        var prices = new Properties();
        prices.load(file);
        prices.replaceAll((_, value) -> value.toString().split("#", 2)[0].strip()); // a comment may follow
        var unknown = new TreeSet<>(prices.stringPropertyNames());
        unknown.removeAll(NAMES);
        if (!unknown.isEmpty())
            throw new IllegalArgumentException("%s is not a price; there are %s"
                    .formatted(unknown.first(), String.join(", ", new TreeSet<>(NAMES))));
        return new MonthlyCost(
                prices.getProperty(CURRENCY, ""),
                price(prices, BROKER),
                price(prices, DISK_TB),
                price(prices, COPIED_TB),
                prices.containsKey(STORE_TB) ? price(prices, STORE_TB) : null);
    }

    private static double price(Properties prices, String name) {
        var text = prices.getProperty(name);
        if (text == null) throw new IllegalArgumentException("the price " + name + " is missing");
        try {
            double price = Double.parseDouble(text.strip());
            if (price >= 0 && price <= 1e12) return price;
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("%s is '%s', not a price".formatted(name, text), e);
        }
        throw new IllegalArgumentException("%s is '%s', not a price".formatted(name, text));
    }

    /// The parts, and their sum.
    List<Figure> of(Workload workload, long brokers, BrokerMachine machine) {
        double disksTb = brokers * machine.diskBytes() / TB;
        double copiedTbPerMonth = workload.bytesPerSecond() * (workload.replicas() - 1) * SECONDS_PER_MONTH / TB;
        var figures = new ArrayList<Figure>();
        figures.add(figure("cost of machines", brokers * broker, "%d x %s".formatted(brokers, money(broker))));
        figures.add(figure("cost of disks", disksTb * diskTb, "%.0f TB x %s".formatted(disksTb, money(diskTb))));
        var formula = "%.0f TB between zones x %s".formatted(copiedTbPerMonth, money(copiedTb));
        figures.add(figure("cost of copying", copiedTbPerMonth * copiedTb, formula));
        if (workload.hasStore() && storeTb != null) {
            double storedTb = workload.storedBytes() / TB;
            figures.add(figure(
                    "cost of the store", storedTb * storeTb, "%.0f TB x %s".formatted(storedTb, money(storeTb))));
        }
        double sum = figures.stream().mapToDouble(Figure::value).sum();
        figures.add(figure("cost per month", sum, "all of these"));
        return figures;
    }

    private Figure figure(String name, double value, String reason) {
        return new Figure(name, value, money(value), reason);
    }

    private String money(double amount) {
        var digits = amount == Math.rint(amount) || amount >= 1_000 ? "%,.0f %s" : "%,.2f %s";
        return String.format(Locale.ROOT, digits, amount, currency).strip();
    }
}
