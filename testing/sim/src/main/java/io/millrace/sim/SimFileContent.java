package io.millrace.sim;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The contents of a simulated file: in the page cache, and as persisted.
///
/// Sectors are written atomically. Between two syncs, any sector may be persisted at any time and in any order,
/// and so may the file size. A sector that was never written reads as zeros. If a file was truncated and then
/// grew, a power failure either undoes the truncation and everything after it, or keeps the truncation.
///
/// Invariants:
/// 1. A missing page is all zeros, in the cache and as persisted.
/// 2. After the end of the file the cache is all zeros.
/// 3. A sector whose bit in `dirtySectors` is not set is the same in both, except for data lost by a failed sync.
final class SimFileContent implements SimInode {

    static final int SECTOR_BYTES = 512;

    private static final int PAGE_BYTES = 4096;
    private static final int PAGE_SECTORS = PAGE_BYTES / SECTOR_BYTES;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];
    private static final long NOT_TRUNCATED = Long.MAX_VALUE;

    /// Probabilities that an unsynced sector survives a power failure; each file draws one of them.
    private static final double[] SURVIVAL_PROBABILITIES = {0, 0.1, 0.5, 0.9, 1};

    /// A page of the file, in the cache and as persisted. Both are the same array while they have the same bytes.
    private static final class Page {
        private byte[] cache = ZEROS;
        private byte[] persisted = ZEROS;
        private int dirtySectors;

        /// It is not in the page cache until it is read or written again.
        private boolean isEvicted;

        @SuppressWarnings("ReferenceEquality") // compares the arrays, not their bytes
        boolean isShared() {
            return cache == persisted;
        }

        byte[] writable() {
            if (isShared()) cache = persisted.clone();
            return cache;
        }

        /// Persists those of these sectors that are dirty.
        void persist(int sectors) {
            int written = dirtySectors & sectors;
            if (written == 0) return;
            if (written == dirtySectors && !hasUnpersistedCleanSector()) {
                persisted = cache;
            } else {
                var next = persisted.clone();
                for (int i = 0; i < PAGE_SECTORS; i++) {
                    if ((written >> i & 1) == 0) continue;
                    System.arraycopy(cache, i * SECTOR_BYTES, next, i * SECTOR_BYTES, SECTOR_BYTES);
                }
                persisted = next;
            }
            dirtySectors &= ~written;
        }

        /// Whether a sector that counts as clean was not persisted.
        boolean hasUnpersistedCleanSector() {
            if (isShared()) return false;
            for (int i = 0; i < PAGE_SECTORS; i++) {
                if ((dirtySectors >> i & 1) != 0) continue;
                int at = i * SECTOR_BYTES;
                if (!Arrays.equals(cache, at, at + SECTOR_BYTES, persisted, at, at + SECTOR_BYTES)) return true;
            }
            return false;
        }
    }

    private @Nullable Page[] pages = new Page[1];
    private int firstDirtyPage = Integer.MAX_VALUE;
    private int endDirtyPage;
    private long sizeBytes;
    private long persistedSizeBytes;
    private long truncatedToBytes = NOT_TRUNCATED;
    private boolean hasFailedSync;
    private long modifiedMs;

    SimFileContent(long nowMs) {
        modifiedMs = nowMs;
    }

    /// A persisted copy of what processes would read.
    SimFileContent copy() {
        var copy = new SimFileContent(modifiedMs);
        copy.pages = new Page[pages.length];
        for (int i = 0; i < pages.length; i++) {
            var page = pages[i];
            if (page == null) continue;
            var copied = copy.page(i);
            copied.persisted = page.isShared() ? page.cache : page.cache.clone();
            copied.cache = copied.persisted;
        }
        copy.sizeBytes = sizeBytes;
        copy.persistedSizeBytes = sizeBytes;
        return copy;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    long modifiedMs() {
        return modifiedMs;
    }

    void modifiedMs(long wallMs) {
        modifiedMs = wallMs;
    }

    /// Whether a sync has failed since the last power failure, so that clean pages may not be persisted.
    boolean hasFailedSync() {
        return hasFailedSync;
    }

    /// Reads up to the end of the file; returns -1 there.
    int read(ByteBuffer target, long positionBytes) {
        if (positionBytes >= sizeBytes) return -1;
        int count = (int) Math.min(target.remaining(), sizeBytes - positionBytes);
        int done = 0;
        while (done < count) {
            int at = (int) ((positionBytes + done) % PAGE_BYTES);
            int length = Math.min(count - done, PAGE_BYTES - at);
            var page = pages[(int) ((positionBytes + done) / PAGE_BYTES)];
            target.put(page == null ? ZEROS : page.cache, at, length);
            if (page != null) page.isEvicted = false;
            done += length;
        }
        return count;
    }

    /// Whether all pages of this range are in the page cache.
    boolean isInPageCache(long positionBytes, long lengthBytes) {
        for (long i = positionBytes / PAGE_BYTES; i * PAGE_BYTES < positionBytes + lengthBytes; i++) {
            var page = i < pages.length ? pages[(int) i] : null;
            if (page != null && page.isEvicted) return false;
        }
        return true;
    }

    /// Writes `source` to the page cache.
    void write(ByteBuffer source, long positionBytes, long nowMs) {
        long at = positionBytes;
        while (source.hasRemaining()) {
            int inPage = (int) (at % PAGE_BYTES);
            int length = Math.min(source.remaining(), PAGE_BYTES - inPage);
            int number = (int) (at / PAGE_BYTES);
            var page = page(number);
            source.get(page.writable(), inPage, length);
            page.isEvicted = false;
            for (int i = inPage / SECTOR_BYTES; i * SECTOR_BYTES < inPage + length; i++) page.dirtySectors |= 1 << i;
            firstDirtyPage = Math.min(firstDirtyPage, number);
            endDirtyPage = Math.max(endDirtyPage, number + 1);
            at += length;
        }
        sizeBytes = Math.max(sizeBytes, at);
        modifiedMs = nowMs;
    }

    private Page page(int number) {
        if (number >= pages.length) pages = Arrays.copyOf(pages, Math.max(number + 1, pages.length * 2));
        var page = pages[number];
        if (page == null) {
            page = new Page();
            pages[number] = page;
        }
        return page;
    }

    /// Truncates the file in the page cache.
    void truncate(long newSizeBytes, long nowMs) {
        modifiedMs = nowMs;
        if (newSizeBytes >= sizeBytes) return;
        for (int i = (int) (newSizeBytes / PAGE_BYTES); i < pages.length; i++) {
            var page = pages[i];
            if (page == null) continue;
            int keep = Math.clamp(newSizeBytes - (long) i * PAGE_BYTES, 0, PAGE_BYTES);
            Arrays.fill(page.writable(), keep, PAGE_BYTES, (byte) 0);
            for (int sector = 0; sector < PAGE_SECTORS; sector++) {
                if (sector * SECTOR_BYTES >= keep) page.dirtySectors &= ~(1 << sector);
            }
        }
        sizeBytes = newSizeBytes;
        truncatedToBytes = Math.min(truncatedToBytes, newSizeBytes);
    }

    /// Persists everything.
    void sync() {
        persistTruncation();
        for (int i = firstDirtyPage; i < endDirtyPage; i++) {
            var page = pages[i];
            if (page != null) page.persist(-1);
        }
        resetDirtyRange();
        persistedSizeBytes = sizeBytes;
    }

    private void resetDirtyRange() {
        firstDirtyPage = Integer.MAX_VALUE;
        endDirtyPage = 0;
    }

    /// Persists random sectors: write-back by the operating system, or a sync that a crash interrupts.
    void persistRandomSectors(RandomGenerator random) {
        persistTruncation();
        double survival = drawSurvival(random);
        for (int i = firstDirtyPage; i < endDirtyPage; i++) {
            var page = pages[i];
            if (page != null) page.persist(randomSectors(random, survival));
        }
        persistedSizeBytes = randomBetween(persistedSizeBytes, sizeBytes, random);
    }

    /// A failed sync: persists random sectors, and marks the others clean too, as Linux does. They stay lost until
    /// they are written again.
    void failSync(RandomGenerator random) {
        persistRandomSectors(random);
        for (int i = firstDirtyPage; i < endDirtyPage; i++) {
            var page = pages[i];
            if (page != null) page.dirtySectors = 0;
        }
        resetDirtyRange();
        hasFailedSync = true;
    }

    /// Evicts clean pages from the cache, so that reads return what is persisted.
    void evictCleanPages() {
        for (var page : pages) {
            if (page == null || page.dirtySectors != 0 || page.isShared()) continue;
            page.cache = page.persisted;
        }
        zeroFrom(sizeBytes);
    }

    /// Power failure: the file has what was persisted.
    void onPowerFailure(RandomGenerator random) {
        boolean truncationSurvives = truncatedToBytes >= persistedSizeBytes || random.nextBoolean();
        if (truncationSurvives) {
            persistRandomSectors(random);
            sizeBytes = persistedSizeBytes;
        } else {
            // the truncation is undone, and everything written after it is lost
            double survival = drawSurvival(random);
            for (int i = firstDirtyPage; i < endDirtyPage; i++) {
                var page = pages[i];
                long sectorsBefore = truncatedToBytes / SECTOR_BYTES - (long) i * PAGE_SECTORS;
                int keptSectors = sectorsBefore >= PAGE_SECTORS ? -1 : (1 << (int) Math.max(0, sectorsBefore)) - 1;
                if (page != null) page.persist(randomSectors(random, survival) & keptSectors);
            }
            sizeBytes = persistedSizeBytes;
            truncatedToBytes = NOT_TRUNCATED;
        }
        for (var page : pages) {
            if (page == null) continue;
            page.cache = page.persisted;
            page.dirtySectors = 0;
        }
        resetDirtyRange();
        hasFailedSync = false;
        zeroFrom(sizeBytes);
    }

    /// Zeros everything from `endBytes` on, in the cache and as persisted.
    private void zeroFrom(long endBytes) {
        for (int i = (int) (endBytes / PAGE_BYTES); i < pages.length; i++) {
            var page = pages[i];
            if (page == null) continue;
            int keep = Math.clamp(endBytes - (long) i * PAGE_BYTES, 0, PAGE_BYTES);
            Arrays.fill(page.writable(), keep, PAGE_BYTES, (byte) 0);
            if (page.dirtySectors == 0) page.persisted = page.cache;
        }
    }

    /// Persists a truncation. This must precede persisting anything that was written after it.
    private void persistTruncation() {
        if (truncatedToBytes != NOT_TRUNCATED) {
            persistedSizeBytes = Math.min(persistedSizeBytes, truncatedToBytes);
            for (int i = (int) (truncatedToBytes / PAGE_BYTES); i < pages.length; i++) {
                var page = pages[i];
                if (page == null || page.isShared()) continue;
                int keep = Math.clamp(truncatedToBytes - (long) i * PAGE_BYTES, 0, PAGE_BYTES);
                var next = page.persisted.clone();
                Arrays.fill(next, keep, PAGE_BYTES, (byte) 0);
                page.persisted = page.dirtySectors == 0 && Arrays.equals(next, page.cache) ? page.cache : next;
            }
        }
        truncatedToBytes = NOT_TRUNCATED;
    }

    private static double drawSurvival(RandomGenerator random) {
        return SURVIVAL_PROBABILITIES[random.nextInt(SURVIVAL_PROBABILITIES.length)];
    }

    private static int randomSectors(RandomGenerator random, double survival) {
        if (survival == 0) return 0;
        if (survival == 1) return -1;
        int sectors = 0;
        for (int i = 0; i < PAGE_SECTORS; i++) {
            if (random.nextDouble() < survival) sectors |= 1 << i;
        }
        return sectors;
    }

    private static long randomBetween(long one, long other, RandomGenerator random) {
        return switch (random.nextInt(3)) {
            case 0 -> one;
            case 1 -> other;
            default -> {
                long smaller = Math.min(one, other);
                yield smaller + random.nextLong(Math.abs(one - other) + 1);
            }
        };
    }

    /// Inverts one bit on the disk. The page is evicted, so the next read returns it.
    void flipBit(long positionBytes, int bit) {
        int number = (int) (positionBytes / PAGE_BYTES);
        int at = (int) (positionBytes % PAGE_BYTES);
        var page = page(number);
        byte changed = (byte) (page.cache[at] ^ 1 << bit);
        page.writable()[at] = changed;
        var next = page.persisted.clone();
        next[at] = changed;
        page.persisted = next;
        page.isEvicted = true;
    }

    /// Overwrites sector `to` with sector `from`, or with zeros if that is -1: a misdirected or lost write.
    void overwriteSector(long from, long to) {
        var bytes = new byte[SECTOR_BYTES];
        if (from >= 0) read(ByteBuffer.wrap(bytes), from * SECTOR_BYTES);
        var page = page((int) (to / PAGE_SECTORS));
        int at = (int) (to % PAGE_SECTORS) * SECTOR_BYTES;
        System.arraycopy(bytes, 0, page.writable(), at, SECTOR_BYTES);
        var next = page.persisted.clone();
        System.arraycopy(bytes, 0, next, at, SECTOR_BYTES);
        page.persisted = next;
        page.isEvicted = true;
    }
}
