import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.NIOFSDirectory;
import org.scoutfs.mount.NewVolume;

private static final int SHIPS = 10_000;

/** Makes an index of ships on a volume, and searches it after the volume was mounted again. */
void main() throws IOException {
    Path meta = Path.of("target/meta.img");
    Path data = Path.of("target/data.img");
    if (Files.notExists(data)) {
        NewVolume.create(meta, data, new InetSocketAddress("127.0.0.1", 42001));
    }
    Map<String, Object> options = Map.of("metadev_path", meta, "quorum_slot_nr", 0);
    try (FileSystem volume = FileSystems.newFileSystem(data, options);
            Directory index = index(volume)) {
        write(index);
    }
    try (FileSystem volume = FileSystems.newFileSystem(data, options);
            Directory index = index(volume)) {
        search(index);
    }
}

/** Not FSDirectory.open: that maps files, and a mapped file of a volume is a copy in memory, of the whole index in the end. */
Directory index(FileSystem volume) throws IOException {
    return new NIOFSDirectory(volume.getPath("/ships"));
}

void write(Directory index) throws IOException {
    IndexWriterConfig config = new IndexWriterConfig().setOpenMode(IndexWriterConfig.OpenMode.CREATE);
    try (IndexWriter writer = new IndexWriter(index, config)) {
        for (int ship = 0; ship < SHIPS; ship++) {
            String cargo = ship % 100 == 0 ? "green tea" : ship % 2 == 0 ? "green paint" : "tea";
            Document document = new Document();
            document.add(new StringField("name", "ship " + ship, Field.Store.YES));
            document.add(new TextField("cargo", "Carries " + cargo + " to Hamburg", Field.Store.NO));
            writer.addDocument(document);
        }
    }
}

void search(Directory index) throws IOException {
    try (DirectoryReader reader = DirectoryReader.open(index)) {
        IndexSearcher searcher = new IndexSearcher(reader);
        expect(SHIPS / 100, searcher.count(new PhraseQuery("cargo", "green", "tea")));
        expect(SHIPS / 2, searcher.count(new TermQuery(new Term("cargo", "green"))));
        ScoreDoc[] found = searcher.search(new TermQuery(new Term("name", "ship 4711")), 10).scoreDocs;
        expect(1, found.length);
        expect("ship 4711", searcher.storedFields().document(found[0].doc).get("name"));
        IO.println("found what was written of " + reader.numDocs() + " ships");
    }
}

void expect(Object expected, Object found) {
    if (!expected.equals(found)) {
        throw new IllegalStateException("found " + found + " and not " + expected);
    }
}
