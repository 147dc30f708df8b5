// Serves the subset of Solana's JSON-RPC API that payments use, backed by LiteSVM. Prints its port.
const http = require('http');
const { LiteSVM, FailedTransactionMetadata } = require('litesvm');

const svm = new LiteSVM();
const blockHeightOf = new Map(); // by signature
let height = 0;

const context = () => ({ slot: height });
const methods = {
  requestAirdrop: ([address, lamports]) => svm.airdrop(address, BigInt(lamports)) && 'done',
  getBalance: ([address]) => ({ context: context(), value: Number(svm.getBalance(address) ?? 0n) }),
  getLatestBlockhash: () => ({
    context: context(),
    value: { blockhash: svm.latestBlockhash(), lastValidBlockHeight: height + 150 },
  }),
  getEpochInfo: () => ({ absoluteSlot: height, blockHeight: height }),
  getFirstAvailableBlock: () => 0,
  getSignatureStatuses: ([signatures]) => ({
    context: context(),
    value: signatures.map((signature) =>
      blockHeightOf.has(signature)
        ? { slot: blockHeightOf.get(signature), err: null, confirmationStatus: 'finalized' }
        : null),
  }),
  sendTransaction: ([content, options]) => {
    const bytes = Buffer.from(content, options.encoding);
    const done = svm.inner.sendLegacyTransaction(bytes);
    if (done instanceof FailedTransactionMetadata) {
      throw new Error(done.toString());
    }
    const signature = base58(bytes.subarray(1, 65));
    blockHeightOf.set(signature, height);
    return signature;
  },
};

function base58(bytes) {
  const digits = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';
  let number = BigInt('0x' + Buffer.from(bytes).toString('hex'));
  let text = '';
  for (; number > 0n; number /= 58n) {
    text = digits[Number(number % 58n)] + text;
  }
  for (let i = 0; bytes[i] === 0; i++) {
    text = '1' + text;
  }
  return text;
}

const server = http.createServer(async (request, response) => {
  let body = '';
  for await (const piece of request) {
    body += piece;
  }
  const { id, method, params } = JSON.parse(body);
  const reply = { jsonrpc: '2.0', id };
  height++;
  try {
    reply.result = methods[method](params);
  } catch (e) {
    reply.error = { code: -32002, message: e.message };
  }
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(reply));
});
server.listen(0, '127.0.0.1', () => console.log(server.address().port));
