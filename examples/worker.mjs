// Works on the jobs of a share group: node worker.mjs GROUP. NODE_URL is the address of any node.
const api = `${process.env.NODE_URL ?? "http://127.0.0.1:9644"}/api/v1/share-groups/${process.argv[2]}`;

async function post(action, body) {
  const response = await fetch(`${api}/${action}`, { method: "POST", body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

// "release" delivers a job again; "reject" says that it can never be processed
const work = (job) => (job === "busy" ? "release" : job === "bad" ? "reject" : "accept");

while (true) {
  try {
    for (const message of (await post("receive", { wait_ms: 20_000 })).messages) {
      console.log(`${message.value}, delivery ${message.delivery_count}`);
      await post(work(message.value), { receipt: message.receipt });
    }
  } catch (error) { // a job that is not accepted comes again
    console.error(error.message);
    await new Promise((resume) => setTimeout(resume, 1000));
  }
}
