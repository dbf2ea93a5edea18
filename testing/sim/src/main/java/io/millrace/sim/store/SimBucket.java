package io.millrace.sim.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The objects of a simulated store. They outlive all processes, which reach them through a [SimObjectStore].
public final class SimBucket {

    /// Sees every change before it is made.
    public interface Observer {

        /// @param bytes what the node has sent, whatever the store makes of it
        void onPut(StoreRequest request, byte[] bytes);

        void onDelete(StoreRequest request);
    }

    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    private final List<Observer> observers = new ArrayList<>();
    private Function<StoreRequest, StoreFault> faults = _ -> StoreFault.NONE;
    private int lateRequests;

    /// @param faults decides the fate of each request when it is sent
    public void setFaults(Function<StoreRequest, StoreFault> faults) {
        this.faults = faults;
    }

    public void addObserver(Observer observer) {
        observers.add(observer);
    }

    public void removeObserver(Observer observer) {
        observers.remove(observer);
    }

    /// The bytes of an object, without a request; null if there is none. The caller must not change them.
    public byte @Nullable [] peek(String key) {
        return objects.get(key);
    }

    /// The keys that begin with `prefix`, in order.
    public SortedSet<String> keys(String prefix) {
        return Collections.unmodifiableSortedSet(
                objects.navigableKeySet().subSet(prefix, prefix + Character.MAX_VALUE));
    }

    /// Removes an object behind the back of the cluster.
    public void lose(String key) {
        objects.remove(key);
    }

    /// Adds an object behind the back of the cluster, as the replication of a bucket does.
    public void receive(String key, byte[] bytes) {
        objects.put(key, bytes);
    }

    /// A copy of all objects.
    public NavigableMap<String, byte[]> contents() {
        return new TreeMap<>(objects);
    }

    /// Whether a request that has timed out is still to take effect.
    public boolean hasLateRequests() {
        return lateRequests > 0;
    }

    void countLateRequests(int change) {
        lateRequests += change;
    }

    StoreFault faultOf(StoreRequest request) {
        return faults.apply(request);
    }

    /// @param storedBytes how many of the bytes are stored; -1 if the object stays as it is
    void put(StoreRequest request, byte[] bytes, int storedBytes) {
        observers.forEach(observer -> observer.onPut(request, bytes));
        if (storedBytes >= 0) objects.put(request.key(), Arrays.copyOf(bytes, storedBytes));
    }

    void delete(StoreRequest request) {
        observers.forEach(observer -> observer.onDelete(request));
        objects.remove(request.key());
    }
}
